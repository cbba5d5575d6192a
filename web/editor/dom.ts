/** Strings among the children stay text. */
export function element<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  properties: Partial<HTMLElementTagNameMap[Tag]>,
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Tag] {
  const made = Object.assign(document.createElement(tag), properties);
  made.append(...children);
  return made;
}

/** A line would otherwise break after the hyphens of a flag, such as --seed. */
export function withWholeFlags(command: string): (Node | string)[] {
  const whole = (flag: string) => element("span", { className: "pg-flag" }, flag);
  return command.split(/(?<= )(--[\w-]+)/).map((part, index) => (index % 2 === 0 ? part : whole(part)));
}

/** For a click's handler. That click may move something else under the pointer, which a second one must not press. */
export function ignoreRestOfDoubleClick(): void {
  const ended = new AbortController();
  const ignore = (event: MouseEvent) => {
    if (event.detail <= 1) return ended.abort();
    event.preventDefault();
    event.stopPropagation();
  };
  addEventListener("mousedown", ignore, { capture: true, signal: ended.signal });
  addEventListener("click", ignore, { capture: true, signal: ended.signal });
}

export function button(label: string, onclick: () => void, className = "pg-button"): HTMLButtonElement {
  return element("button", { type: "button", className, onclick }, label);
}
