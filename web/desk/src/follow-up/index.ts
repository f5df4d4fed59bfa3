// What the planner's pages show of list sources and of the notice to people who were not reached.

import "./follow-up.css";

export { AddSourceList } from "./add-source";
export { ListSource } from "./list-source";
export { UnreachedNotice } from "./notice";
