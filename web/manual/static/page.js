// The script of every page. It loads the search when somebody goes to the search field.

const input = /** @type {HTMLInputElement} */ (document.querySelector("input[type=search]"));
const results = /** @type {HTMLElement} */ (document.querySelector(".results"));
const status = /** @type {HTMLElement} */ (results.querySelector("[role=status]"));
const list = /** @type {HTMLElement} */ (results.querySelector("ol"));

const language = document.documentElement.lang === "en" ? "en" : "zh";
const WORDS = {
  en: {
    busy: "Searching…",
    found: "Results",
    none: "Nothing was found.",
    failed: "The search could not be loaded. Reload the page.",
  },
  zh: { busy: "正在搜索…", found: "搜索结果", none: "没有找到相关内容。", failed: "无法加载搜索功能，请刷新页面。" },
}[language];

/** @type {ReturnType<typeof import("./search.js").load> | undefined} */
let loading;

function load() {
  loading ??= import("./search.js").then(({ load }) => load(language));
  return loading;
}

async function update() {
  results.hidden = !input.value.trim();
  if (results.hidden) return;
  scrollTo(0, 0);
  status.textContent = WORDS.busy;
  try {
    const search = await load();
    list.replaceChildren(...search(input.value));
    status.textContent = list.childElementCount > 0 ? WORDS.found : WORDS.none;
  } catch {
    status.textContent = WORDS.failed;
  }
}

// `update` reports a failure.
input.addEventListener("focus", () => load().catch(() => undefined));
input.addEventListener("input", update);
// Somebody may have typed before this script arrived.
void update();
input.addEventListener("keydown", ({ key, isComposing }) => {
  if (key === "Enter" && !isComposing && !results.hidden) list.querySelector("a")?.click();
});
// A result may be on this page, which is then not loaded again.
list.addEventListener("click", ({ target, ctrlKey, metaKey }) => {
  if (!(target instanceof Element && target.closest("a")) || ctrlKey || metaKey) return;
  input.value = "";
  results.hidden = true;
});

// On a narrow screen the menu is above the text, and starts closed.
const narrow = matchMedia("(max-width: 800px)");
const foldMenu = () => document.querySelector(".menu > details")?.toggleAttribute("open", !narrow.matches);
narrow.addEventListener("change", foldMenu);
foldMenu();

const current = document.querySelector(".menu [aria-current]");
if (current instanceof HTMLElement) document.querySelector(".menu")?.scrollTo(0, current.offsetTop - innerHeight / 2);
