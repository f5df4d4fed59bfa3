import { urlsBeside } from "tandem-client";
import { expect, test } from "vitest";

import { usableServers } from "../src/servers";

test("a page on HTTPS moves only to nodes that its certificate can cover", () => {
  const named = ["10.0.0.1:443", "[2001:db8::2]:8443", "south.example.com:443"];
  const from = (origin: string) => usableServers(urlsBeside(origin, named), origin);
  expect(from("https://calls.example.com")).toEqual(["https://south.example.com"]);
  expect(from("https://10.0.0.9")).toEqual(["https://south.example.com"]);
  expect(from("https://10.0.0.1")).toEqual([
    "https://10.0.0.1",
    "https://[2001:db8::2]:8443",
    "https://south.example.com",
  ]);
  expect(from("http://calls.example.com")).toHaveLength(3);
});
