// Replacements for what browsers offer only over HTTPS and on localhost. A new installation is opened over plain HTTP.

/** A random id for a command, in place of `crypto.randomUUID`. */
export function newId(): string {
  return crypto.getRandomValues(new Uint32Array(4)).join("-");
}

/** Copies text and says whether that worked, in place of `navigator.clipboard`. */
export function copy(text: string): boolean {
  function put(event: ClipboardEvent): void {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  }
  document.addEventListener("copy", put);
  const isDone = document.execCommand("copy");
  document.removeEventListener("copy", put);
  return isDone;
}

/** Service workers, if the browser offers them. Some also have none in private windows. */
export function workers(): ServiceWorkerContainer | undefined {
  return navigator.serviceWorker;
}
