// <lab-exercise name="sandbox">: a menu of the workloads and their settings, above the editor of the chosen one.
// The URL's fragment holds both, as in #broadcast&nodes=3&faults=crash,pause.
// The settings reach the simulator as they are shown, and it rejects those that are invalid.
import { fetchAsset } from "../engine/assets.ts";
import { button, element } from "./dom.ts";
import { Editor } from "./editor.ts";
import { type Exercise, SANDBOX } from "./exercise.ts";

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

function writeLink(name: string, settings: string[]): void {
  history.replaceState(null, "", `${location.pathname}#${[name, ...settings].join("&")}`);
}

/** Returns whether the fragment names a workload. */
function readLink(names: string[], menu: HTMLSelectElement, field: HTMLInputElement): boolean {
  const [name, ...linked] = decoded(location.hash.slice(1)).split("&");
  if (!names.includes(name)) return false;
  menu.value = name;
  field.value = linked.join(" ");
  return true;
}

export async function openSandbox(host: HTMLElement): Promise<void> {
  const names: string[] = await (await fetchAsset("workloads.json")).json();
  const options = names.map((name) => new Option(name, name, false, name === "custom"));
  const menu = element("select", { autocomplete: "off" }, ...options);
  const field = element("input", {
    placeholder: "nodes=3 faults=crash,pause",
    autocomplete: "off",
    spellcheck: false,
    autocapitalize: "off",
  });
  const status = element("span", { role: "status" });
  const place = element("div", {});
  const editors = new Map<string, { title: string; frame: HTMLElement; editor: Editor }>();
  const typed = new Map<string, string>(); // by workload, since each has its own settings
  const settings = () => field.value.split(/\s+/).filter((word) => word !== "" && word !== "--set");

  async function show(): Promise<void> {
    const name = menu.value;
    typed.set(name, field.value);
    if (!editors.has(name)) {
      place.inert = true; // it still has the editor of another workload
      const exercise: Exercise = await (await fetchAsset(`exercises/${SANDBOX}${name}.json`)).json();
      const frame = element("div", {});
      editors.set(name, { title: exercise.title, frame, editor: new Editor(frame, exercise, 0) });
    }
    const shown = editors.get(menu.value); // the reader may have chosen again meanwhile
    if (!shown) return;
    if (status.textContent !== shown.title) status.textContent = shown.title; // a screen reader reads each change
    shown.editor.useSettings(settings());
    place.inert = false;
    if (place.firstChild !== shown.frame) place.replaceChildren(shown.frame);
  }

  function refresh(): void {
    show().catch((error: Error) => {
      status.textContent = error.message;
      place.replaceChildren();
    });
  }

  async function copyLink(): Promise<void> {
    writeLink(menu.value, settings());
    const where = await navigator.clipboard?.writeText(location.href).then(() => "copied", () => undefined);
    status.textContent =
      `The link is ${where ?? "in the address bar"}. It has the workload and the settings, but not your code.`;
  }

  field.oninput = refresh;
  field.onchange = () => writeLink(menu.value, settings());
  menu.onchange = () => {
    field.value = typed.get(menu.value) ?? "";
    writeLink(menu.value, settings());
    refresh();
  };
  readLink(names, menu, field);
  await show();
  addEventListener("hashchange", () => readLink(names, menu, field) && refresh());
  const controls = [element("label", {}, "Workload ", menu), element("label", {}, "Settings ", field)];
  host.replaceChildren(
    element("p", { className: "ex-menu" }, ...controls, button("Copy link", copyLink), status),
    place,
  );
}
