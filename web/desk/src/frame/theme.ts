// The colours and sizes of the pages, once: for our own style sheet and for the library's components.
//
// What each is for stands in DESIGN.md. Every pair of text and ground reads with a contrast of 4.5 or more.

import { theme, type ThemeConfig } from "antd";

import { mixed, readableOn } from "./accent";

const LIGHT = {
  paper: "#f4f2ed", sheet: "#ffffff", sunk: "#faf9f6", line: "#e2ded5", ink: "#1b2426", soft: "#545e62",
  accent: "#0b5a68", wash: "#e2eff0", onAccent: "#ffffff",
  free: "#1d7339", rings: "#1753b8", talks: "#b0241c", held: "#835000", writes: "#9c4208", away: "#5a6266",
};

const DARK: typeof LIGHT = {
  paper: "#111718", sheet: "#1a2223", sunk: "#151c1d", line: "#2f3a3c", ink: "#e9edec", soft: "#a9b4b5",
  accent: "#7fd0da", wash: "#18363b", onAccent: "#07282d",
  free: "#7bd393", rings: "#9cc0ff", talks: "#ff9a90", held: "#f0c070", writes: "#ffb07c", away: "#b3bcbd",
};

/** A colour of DESIGN.md, as style sheets and components name it. */
export type Colour = keyof typeof LIGHT;

export const colour = (name: Colour) => `var(--${name})`;

function palette(isDark: boolean, own: string | null | undefined): typeof LIGHT {
  const base = isDark ? DARK : LIGHT;
  if (!own) return base;
  const accent = readableOn(base.sheet, own);
  return { ...base, accent, wash: mixed(base.sheet, accent, 0.1) };
}

/** Gives the style sheet its colours. */
export function paint(isDark: boolean, own?: string | null): void {
  const { style } = document.documentElement;
  for (const [name, value] of Object.entries(palette(isDark, own))) style.setProperty(`--${name}`, value);
  style.colorScheme = isDark ? "dark" : "light";
}

/** Asked once, since a change builds the page anew. Not in the style sheet: a dialog closes at the end of its movement, or never. */
let motion: boolean | undefined;

export function themeOf(isDark: boolean, own?: string | null): ThemeConfig {
  motion ??= !matchMedia("(prefers-reduced-motion: reduce)").matches;
  const of = palette(isDark, own);
  return {
    algorithm: isDark ? theme.darkAlgorithm : theme.defaultAlgorithm,
    token: {
      fontFamily: "var(--font)", fontSize: 14, borderRadius: 8, controlHeight: 34, wireframe: false, motion,
      colorPrimary: of.accent, colorPrimaryHover: of.accent, colorLink: of.accent, colorLinkHover: of.accent, colorTextLightSolid: of.onAccent,
      // Colour alone does not tell a link from the text around it.
      linkDecoration: "underline", linkHoverDecoration: "underline", linkFocusDecoration: "underline",
      colorBgLayout: of.paper, colorBgContainer: of.sheet, colorBgElevated: of.sheet, colorBorderSecondary: of.line,
      colorText: of.ink, colorTextSecondary: of.soft, colorTextTertiary: of.soft, colorTextDescription: of.soft, colorTextPlaceholder: of.soft,
      colorError: of.talks, colorSuccess: of.free, colorWarning: of.held, colorInfo: of.rings,
      controlItemBgActive: of.wash, controlItemBgActiveHover: of.wash,
      colorErrorBg: mixed(of.sheet, of.talks, 0.06), colorSuccessBg: mixed(of.sheet, of.free, 0.06), colorWarningBg: mixed(of.sheet, DARK.held, 0.14), colorInfoBg: mixed(of.sheet, of.rings, 0.06),
      boxShadowTertiary: "none",
    },
    components: { Button: { primaryShadow: "none", defaultShadow: "none", dangerShadow: "none" }, Table: { headerBg: "transparent", headerColor: of.soft, headerSplitColor: "transparent", cellPaddingInlineSM: 8 } },
  };
}
