// One page of a fax on the screen, and the buttons that turn pages.

import "./fax.css";

import { Button } from "antd";
import { type ComponentProps, type ReactElement, useEffect, useRef, useState } from "react";

import { useText } from "../context";
import { Wrong } from "../orders/parts";
import { type Annotation, draw } from "./drawing";
import type { FaxPage } from "./pdf";

interface Props extends ComponentProps<"canvas"> {
  pages: FaxPage[];
  index: number;
  annotations?: Annotation[];
  /** One pixel for each dot, instead of the width that there is. */
  isZoomed?: boolean;
}

export function Paper({ pages, index, annotations = [], isZoomed = false, ...rest }: Props): ReactElement {
  const { t } = useText();
  const shown = useRef<HTMLCanvasElement>(null);
  const [error, setError] = useState<unknown>();
  const page = pages[index];
  const drawn = JSON.stringify(annotations);
  useEffect(() => {
    if (!page) return;
    let isCurrent = true;
    draw(page, JSON.parse(drawn) as Annotation[]).then(({ canvas }) => {
      const context = shown.current?.getContext("2d");
      if (!isCurrent || !context) return;
      // Browsers drop thin strokes when they show a canvas at less than half its size.
      const pixels = 1.5 * devicePixelRatio * context.canvas.clientWidth;
      const scale = isZoomed || pixels === 0 ? 1 : Math.min(1, pixels / canvas.width);
      Object.assign(context.canvas, { width: canvas.width * scale, height: canvas.height * scale });
      context.scale(scale, scale);
      context.imageSmoothingQuality = "high";
      context.drawImage(canvas, 0, 0);
    }, setError);
    return () => {
      isCurrent = false;
    };
  }, [page, drawn, isZoomed]);
  const label = t("faxPageOf", { page: index + 1, pages: pages.length });
  return (
    <>
      <canvas ref={shown} className="fax-paper" role="img" aria-label={label} data-zoomed={isZoomed} {...rest} />
      <Wrong error={error} />
    </>
  );
}

export function Pager({
  index,
  count,
  show,
}: {
  index: number;
  count: number;
  show: (index: number) => void;
}): ReactElement {
  const { t } = useText();
  return (
    <span className="row">
      <Button aria-label={t("previousPage")} disabled={index === 0} onClick={() => show(index - 1)}>
        ‹
      </Button>
      {t("faxPageOf", { page: index + 1, pages: count })}
      <Button aria-label={t("nextPage")} disabled={index + 1 >= count} onClick={() => show(index + 1)}>
        ›
      </Button>
    </span>
  );
}
