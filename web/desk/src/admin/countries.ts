// How numbers are dialled in each country, and its emergency numbers. Other countries are entered by hand.

import type { Entry } from "./types";

type Country = [code: string, national: string, international: string, emergency: string, digits?: number];

/** By ISO 3166 code. `digits` is the length of a number that is written without any prefix. */
export const COUNTRIES: Record<string, Country> = {
  CN: ["86", "0", "00", "110 119 120 122", 11],
  US: ["1", "1", "011", "911", 10],
  AE: ["971", "0", "00", "997 998 999"],
  AT: ["43", "0", "00", "112 122 133 144"],
  AU: ["61", "0", "0011", "000"],
  BE: ["32", "0", "00", "101 112"],
  CA: ["1", "1", "011", "911", 10],
  CH: ["41", "0", "00", "112 117 118 144"],
  DE: ["49", "0", "00", "110 112"],
  DK: ["45", "", "00", "112", 8],
  ES: ["34", "", "00", "112", 9],
  FI: ["358", "0", "00", "112"],
  FR: ["33", "0", "00", "15 17 18 112"],
  GB: ["44", "0", "00", "112 999"],
  HK: ["852", "", "001", "999", 8],
  IE: ["353", "0", "00", "112 999"],
  IN: ["91", "0", "00", "112", 10],
  IT: ["39", "", "00", "112 113 115 118", 10],
  JP: ["81", "0", "010", "110 118 119"],
  KR: ["82", "0", "001", "112 119"],
  MO: ["853", "", "00", "999", 8],
  MX: ["52", "", "00", "911", 10],
  MY: ["60", "0", "00", "999"],
  NL: ["31", "0", "00", "112"],
  NO: ["47", "", "00", "110 112 113", 8],
  NZ: ["64", "0", "00", "111"],
  PH: ["63", "0", "00", "911"],
  PL: ["48", "", "00", "112", 9],
  PT: ["351", "", "00", "112", 9],
  SE: ["46", "0", "00", "112"],
  SG: ["65", "", "001", "995 999", 8],
  TR: ["90", "0", "00", "112"],
  TW: ["886", "0", "002", "110 119"],
  VN: ["84", "0", "00", "113 114 115"],
};

export function numberingOf(country: string): Entry {
  const [country_code, national, international_prefix, , national_digits] = COUNTRIES[country] ?? [];
  return { country_code, national_prefix: national || undefined, international_prefix, national_digits };
}

export function countryOf(centre: Entry): string | undefined {
  const code = (centre["numbering"] as Entry | undefined)?.["country_code"];
  return Object.keys(COUNTRIES).find((country) => COUNTRIES[country]?.[0] === code);
}

export function emergencyNumbers(centre: Entry): string[] | undefined {
  return COUNTRIES[countryOf(centre) ?? ""]?.[3].split(" ");
}
