// The paths of sales, and how its pages write to them.

import type { Http } from "tandem-client";

import { type Fetched, useGet } from "../query";
import { type Send, useSendTo } from "../send";

export const SALES = "/api/v1/sales";

export function useCatalogue(): Fetched<Http.ProductCatalogue> {
  return useGet<Http.ProductCatalogue>(`${SALES}/products`);
}

export function useSend(): Send {
  return useSendTo(SALES);
}
