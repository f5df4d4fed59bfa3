// Makes src/protocol.ts and src/http.ts from the schemas of the WebSocket and of HTTP, which the node's types make.
//
// Knows the part of JSON Schema that the schema uses, and fails on anything else. With --check it
// only fails when the file is not what the schema says.
import { readFileSync, writeFileSync } from "node:fs";

const here = (path) => new URL(path, import.meta.url);

const SCALARS = { string: "string", integer: "number", number: "number", boolean: "boolean", null: "null" };

function docs(node, indent) {
  if (!node.description) return "";
  const lines = node.description.split("\n").map((line) => `${indent} * ${line}`.trimEnd());
  return `${indent}/**\n${lines.join("\n")}\n${indent} */\n`;
}

function typeOf(node, indent = "") {
  if (node === true || Object.keys(node).every((key) => ["description", "default"].includes(key))) return "unknown";
  if (node.$ref) {
    const name = node.$ref.split("/").pop();
    return node.properties ? `${name} & ${object(node, indent)}` : name;
  }
  if ("const" in node) return JSON.stringify(node.const);
  if (node.enum) return node.enum.map((value) => JSON.stringify(value)).join(" | ");
  const choices = node.oneOf ?? node.anyOf;
  if (choices) {
    const union = choices.map((choice) => typeOf(choice, indent)).join(" | ");
    return node.properties ? `(${union}) & ${object(node, indent)}` : union;
  }
  if (Array.isArray(node.type)) {
    return node.type.map((type) => typeOf({ ...node, type }, indent)).join(" | ");
  }
  if (node.type === "array") {
    if (node.prefixItems) return `[${node.prefixItems.map((item) => typeOf(item, indent)).join(", ")}]`;
    return `Array<${typeOf(node.items ?? true, indent)}>`;
  }
  if (node.type === "object") return object(node, indent);
  if (SCALARS[node.type]) return SCALARS[node.type];
  throw new Error(`the schema has something new: ${JSON.stringify(node)}`);
}

function object(node, indent) {
  if (!node.properties) return `Record<string, ${typeOf(node.additionalProperties ?? true, indent)}>`;
  const inner = `${indent}  `;
  const required = new Set(node.required ?? []);
  const fields = Object.entries(node.properties).map(([name, field]) => {
    const mark = required.has(name) ? "" : "?";
    const key = /^[A-Za-z_]\w*$/.test(name) ? name : JSON.stringify(name);
    return `${docs(field, inner)}${inner}${key}${mark}: ${typeOf(field, inner)};\n`;
  });
  return `{\n${fields.join("")}${indent}}`;
}

/** What each route takes and gives, by its method and its path below /api/v1. */
function routes(paths) {
  const json = (of) => of?.content?.["application/json"]?.schema;
  const parameters = (all, place) => {
    const found = all.filter((one) => one.in === place && one.name !== "command");
    const properties = Object.fromEntries(found.map(({ name, schema }) => [name, schema]));
    const required = found.filter((one) => one.required).map(({ name }) => name);
    return found.length > 0 && { type: "object", properties, required };
  };
  const lines = Object.entries(paths).filter(([path]) => path.startsWith("/api/v1/")).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, { parameters: all = [], requestBody, responses }]) => {
      const [inPath, query] = [parameters(all, "path"), parameters(all, "query")];
      const takes = [
        inPath && `path: ${typeOf(inPath)}`,
        query && `query${query.required.length > 0 ? "" : "?"}: ${typeOf(query)}`,
        requestBody && (json(requestBody) ? `json: ${typeOf(json(requestBody))}` : "body: Blob"),
      ].filter(Boolean);
      const answers = Object.entries(responses).flatMap(([status, of]) => (status.startsWith("2") && json(of) ? [typeOf(json(of))] : []));
      const types = `{ takes: { ${takes.join("; ")} }; gives: ${answers.join(" | ") || "undefined"} }`;
      return `  "${method.toUpperCase()} ${path.slice("/api/v1".length)}": ${types.replace(/\s+/g, " ")};\n`;
    }),
  );
  return `export interface Routes {\n${lines.join("")}}\n`;
}

for (const [made, from] of [["src/protocol.ts", "docs/cti-schema.json"], ["src/http.ts", "docs/openapi.json"]]) {
  const schema = JSON.parse(readFileSync(here(`../../${from}`), "utf8"));
  const types = Object.entries(schema.$defs ?? schema.components.schemas).map(
    ([name, node]) => `${docs(node, "")}export type ${name} = ${typeOf(node)};\n`,
  );
  if (schema.paths) types.push(routes(schema.paths));
  const text = `// Made by generate.mjs from ${from}: do not edit.\n\n${types.join("\n")}`;
  if (!process.argv.includes("--check")) {
    writeFileSync(here(made), text);
  } else if (readFileSync(here(made), "utf8") !== text) {
    console.error(`${made} is not what the schema says: npm run generate`);
    process.exit(1);
  }
}
