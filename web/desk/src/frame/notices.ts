// Where notices appear: at the foot of the navigation, which makes room for them, so that they cover no control.

import "./notices.css";

const holder = document.body.appendChild(document.createElement("div"));
holder.className = "notices";
new ResizeObserver(() => document.body.style.setProperty("--notices", `${holder.offsetHeight}px`)).observe(holder);

export const NOTICES = { placement: "bottomLeft", getContainer: (): HTMLElement => holder } as const;
