// A frame that keeps what was typed into it while the agent visits other pages of the desk.
//
// A frame reloads when it leaves the document. `moveBefore` parks it without that; a browser that lacks it reloads the frame.

import { type ReactElement, useLayoutEffect, useRef } from "react";

import { useDesk } from "../context";

type Parent = HTMLElement & { moveBefore?: (node: Node, before: null) => void };

const parked = new Map<string, HTMLIFrameElement>();

export function KeptFrame({
  call,
  title,
  src,
  sandbox,
}: Record<"call" | "title" | "src" | "sandbox", string>): ReactElement {
  const { floor } = useDesk();
  const place = useRef<HTMLDivElement & Parent>(null);
  useLayoutEffect(() => {
    const key = `${call} ${title}`;
    const frame = parked.get(key) ?? Object.assign(document.createElement("iframe"), { title, sandbox, src });
    frame.style.cssText = "width: 100%; height: 50vh; border: 0";
    if (parked.delete(key)) place.current?.moveBefore?.(frame, null);
    else place.current?.append(frame);
    return () => {
      const body: Parent = document.body;
      const isOver = (): boolean => !floor.get().calls[call] && floor.get().last?.call.id !== call;
      if (!body.moveBefore || !frame.isConnected || isOver()) return frame.remove();
      frame.style.display = "none";
      body.moveBefore(frame, null);
      parked.set(key, frame);
      const stop = floor.listen(() => {
        if (isOver() && parked.delete(key)) frame.remove();
        if (!parked.has(key)) stop();
      });
    };
  }, [floor, call, title, src, sandbox]);
  return <div ref={place} />;
}
