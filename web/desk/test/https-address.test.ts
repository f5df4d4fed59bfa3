import { expect, test } from "vitest";

import { secureUrl } from "../src/admin/https/address";

test.each([
  [["desk.lan", "10.0.0.5"], "http://10.0.0.5:8080/#/x", "https://10.0.0.5:8080/#/admin"],
  [["calls.example.com"], "http://10.0.0.5/", "https://calls.example.com:80/#/admin"],
  [["example.com", "*.example.com"], "http://calls.example.com:443/", "https://calls.example.com/#/admin"],
  [["desk.lan", "2001:db8::5"], "http://[2001:db8::5]:8080/", "https://[2001:db8::5]:8080/#/admin"],
])("with a certificate for %j, %s continues at %s", (names, from, expected) => {
  expect(secureUrl(names, "#/admin", from)).toBe(expected);
});
