// The form in which a waiting visitor leaves an e-mail address for the answer.

import type { Chat } from "./chat";
import { Failure } from "./nodes";
import { element } from "./parts";
import type { Words } from "./words";

export class EmailForm {
  readonly element: HTMLFormElement;
  private readonly field: HTMLInputElement;

  constructor(
    private readonly chat: Chat,
    words: Words,
    complain: (text: string) => void,
    done: () => void,
  ) {
    const attributes = { id: "email", inputmode: "email", autocomplete: "email", required: "", maxlength: "254" };
    this.field = element("input", attributes);
    const label = element("label", { for: "email" }, words.leaveEmail);
    const save = element("button", { class: "choice" }, words.save);
    this.element = element("form", { class: "email", hidden: "" }, label, this.field, save);
    this.element.onsubmit = (event) => {
      event.preventDefault();
      complain("");
      chat.leaveEmail(this.field.value.trim()).then(done, (error: unknown) => {
        complain(error instanceof Failure && error.status === 400 ? words.badEmail : words.notSent);
      });
    };
  }

  /** It stays while the visitor types in it. */
  draw(): void {
    const { view } = this.chat;
    const isWaiting = view?.state === "waiting" || view?.is_unstaffed === true || this.field.value !== "";
    this.element.hidden = !(view?.takes_email && isWaiting);
  }
}
