// The frame's side of the link to the CRM's page.

import type { ToFrame, ToPage } from "./messages";

/** The node serves the frame only for a listed origin. */
export const HOST: string = new URLSearchParams(location.search).get("origin") ?? location.origin;

/** These take all clicks, so that one beside them closes them. */
const COVERING = ".rail, .ant-popover, .ant-dropdown, .ant-modal-wrap, .ant-drawer-open";
const FLOATING = ".ant-message-notice, .ant-notification-notice, .ant-tooltip";

export function tellHost(message: ToPage): void {
  parent.postMessage(message, HOST);
}

/** Returns a function that stops listening. */
export function listenToHost(listener: (message: ToFrame) => void): () => void {
  function receive({ source, origin, data }: MessageEvent<ToFrame | null>): void {
    if (source === parent && origin === HOST && data) listener(data);
  }
  addEventListener("message", receive);
  return () => removeEventListener("message", receive);
}

function boxesOf(selector: string): DOMRect[] {
  const boxes = [...document.querySelectorAll(selector)].map((element) => element.getBoundingClientRect());
  return boxes.filter(({ height }) => height > 0);
}

/** Keeps the CRM's page informed of which parts of the frame show something. */
export function reportLayout(page: HTMLElement): void {
  let [last, height] = ["", 0];
  function measure(): void {
    if (!document.querySelector(".rail")) height = page.offsetHeight;
    const boxes = [new DOMRect(0, 0, innerWidth, height), ...boxesOf(FLOATING)];
    const path = boxes.map(({ left, top, right, bottom }) => `M${left} ${top}H${right}V${bottom}H${left}Z`).join("");
    const clip = boxesOf(COVERING).length > 0 ? "none" : `path("${path}")`;
    const layout: ToPage = { is: "layout", height, clip, scheme: document.documentElement.style.colorScheme };
    if (height > 0 && JSON.stringify(layout) !== last) tellHost(layout);
    last = JSON.stringify(layout);
  }
  new MutationObserver(measure).observe(document, { subtree: true, childList: true, attributes: true });
  new ResizeObserver(measure).observe(page);
  for (const name of ["resize", "animationend", "transitionend"]) addEventListener(name, measure);
}
