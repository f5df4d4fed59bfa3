import { createRoot } from "react-dom/client";

import { App } from "./frame/app";
import "./frame/style.css";

createRoot(document.getElementById("page")!).render(<App />);
