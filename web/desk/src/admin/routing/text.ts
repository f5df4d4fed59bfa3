// The texts of the routing test.

export const routing = {
  callPathTitle: ["Where would a call go?", "来电会去哪里？"],
} satisfies Record<string, [string, string]>;
