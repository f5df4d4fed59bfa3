import { createRoot } from "react-dom/client";

import { App, api } from "./frame/app";
import "./frame/style.css";
import { findNode } from "./reloading";

void findNode(api).finally(() => createRoot(document.getElementById("page")!).render(<App />));
