// The centre's name, logo, colour and modules, which are known before anybody signs in.

import type { Http } from "tandem-client";

import type { Api } from "./api";
import { Shown, useShown } from "./shown";

const branding = new Shown<Http.Branding>({ hidden_modules: [], setting_up: false });

/** If no node answers, the desk says so elsewhere, and keeps its look. */
export async function loadBranding(api: Api): Promise<void> {
  const loaded = await api.call("GET /branding", {}).catch(() => undefined);
  if (loaded && JSON.stringify(loaded) !== JSON.stringify(branding.get())) branding.set(loaded);
}

export function useBranding(): Http.Branding {
  return useShown(branding);
}

/** Whether the desk shows this module. */
export function useModule(module: Http.CentreModule): boolean {
  return !useBranding().hidden_modules.includes(module);
}
