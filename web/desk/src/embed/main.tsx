// Starts the phone's frame, or its sign-in popup.

import { createRoot } from "react-dom/client";

import { Appearance } from "../frame/app";
import "../frame/style.css";
import "./embed.css";
import { reportLayout, tellHost } from "./host";
import { EmbeddedPhone } from "./phone";
import { IS_EMBEDDED } from "./place";
import { SignInPopup } from "./sign-in";

const page = document.getElementById("page") as HTMLElement;
const language = IS_EMBEDDED ? window.name.split("-")[1] : new URLSearchParams(location.search).get("language");
try {
  const { localStorage } = window;
  if (language) localStorage.setItem("tandem.language", language === "zh" ? "zh" : "en");
} catch (error) {
  tellHost({ is: "no-storage" });
  throw error;
}
if (IS_EMBEDDED) {
  document.body.classList.add("embedded");
  tellHost({ is: "loaded" });
  reportLayout(page);
}
createRoot(page).render(<Appearance>{IS_EMBEDDED ? <EmbeddedPhone /> : <SignInPopup />}</Appearance>);
