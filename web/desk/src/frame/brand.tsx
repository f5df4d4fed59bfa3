// The centre's logo and name, or else the product's.

import "./brand.css";

import type { ReactElement } from "react";

import { useBranding } from "../branding";
import { Sign } from "./icons";

export function Brand(): ReactElement {
  const { name, logo } = useBranding();
  return (
    <>
      {logo ? <img className="brand-logo" src={logo} alt="" /> : <Sign />}
      <span className="brand-name" title={name ?? undefined}>
        {name ?? "Tandem"}
      </span>
    </>
  );
}
