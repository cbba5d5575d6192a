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

export function button(label: string, onclick: () => void, className = "pg-button"): HTMLButtonElement {
  return element("button", { type: "button", className, onclick }, label);
}
