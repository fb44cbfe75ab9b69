// Builds elements. A string always becomes a text node, so a user's text cannot become markup.
import type { Note } from "./data";

export type Content = Node | string;

export function el<Tag extends keyof HTMLElementTagNameMap>(
  tag: Tag,
  attributes: Record<string, string> = {},
  ...children: Content[]
): HTMLElementTagNameMap[Tag] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

export function hint(...content: Content[]): HTMLElement {
  return el("p", { class: "hint" }, ...content);
}

export function button(label: string, action: () => void): HTMLButtonElement {
  const element = el("button", { type: "button" }, label);
  element.addEventListener("click", action);
  return element;
}

export function chooser(id: string, options: string[], chosen: (index: number) => void): HTMLSelectElement {
  const element = el("select", { id }, ...options.map((text) => el("option", {}, text)));
  element.addEventListener("change", () => {
    chosen(element.selectedIndex);
  });
  return element;
}

export function section(id: string, title: string, ...content: Content[]): HTMLElement {
  return el("section", { id }, el("h2", {}, title), ...content);
}

/** The first row is the header. A table that does not fit can be scrolled, also by keyboard. */
export function table(label: string, [header = [], ...rows]: Content[][]): HTMLElement {
  const head = el("tr", {}, ...header.map((text) => el("th", { scope: "col" }, text)));
  const body = el("tbody");
  for (const [first = "", ...others] of rows) {
    body.append(el("tr", {}, el("th", { scope: "row" }, first), ...others.map((text) => el("td", {}, text))));
  }
  return el(
    "div",
    { class: "scroll", role: "group", tabindex: "0", "aria-label": label },
    el("table", {}, el("thead", {}, head), body),
  );
}

export function notes(id: string, list: Note[]): HTMLElement[] {
  const items = list.flatMap(([label, text]) => [
    ...(label === "" ? [] : [el("dt", {}, label)]),
    el("dd", text.includes("  ") ? { class: "aligned" } : {}, text),
  ]);
  return list.length === 0 ? [] : [el("dl", { id }, ...items)];
}

/** Returns a list that is folded under its title, or nothing if it is empty. */
export function folded(title: string, items: string[]): HTMLElement[] {
  if (items.length === 0) return [];
  const list = el("ul", {}, ...items.map((text) => el("li", {}, text)));
  return [el("details", {}, el("summary", {}, `${title} (${items.length})`), list)];
}
