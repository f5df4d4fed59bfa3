// The types and units of work orders, for any page.

import { useModule } from "../branding";
import { useRead } from "../read";

export const useSetup = () => useRead("GET /orders/setup", useModule("orders") ? {} : undefined).answer;
