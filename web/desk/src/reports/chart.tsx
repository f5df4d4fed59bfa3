// A chart in the colours of the pages, as wide as its place.

import { BarChart, LineChart } from "echarts/charts";
import { GridComponent, LegendComponent, TooltipComponent } from "echarts/components";
import { init, use, type EChartsType } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import { theme } from "antd";
import { useEffect, useRef } from "react";

import type { Colour } from "../frame/theme";

use([BarChart, LineChart, GridComponent, LegendComponent, TooltipComponent, SVGRenderer]);

export interface Series {
  name: string;
  tone: Colour;
  values: (number | undefined)[];
  /** A line instead of bars; dashed for what was before. */
  line?: "whole" | "dashed";
  /** Stands on the bars of the others. */
  stacks?: boolean;
}

interface Props {
  label: string;
  places: string[];
  series: Series[];
  height?: number | string;
  /** Names at the left and bars to the right. */
  lies?: boolean;
  written: (value: number) => string;
  /** Nothing lies between two figures of it. */
  counts?: boolean;
}

export function Chart({ label, places, series, height = 260, lies = false, written, counts = false }: Props) {
  const { token } = theme.useToken();
  const place = useRef<HTMLDivElement>(null);
  const chart = useRef<EChartsType>(undefined);

  useEffect(() => {
    if (!place.current) return;
    const shown = (chart.current = init(place.current, undefined, { renderer: "svg" }));
    const watch = new ResizeObserver(() => shown.resize());
    watch.observe(place.current);
    return () => {
      watch.disconnect();
      shown.dispose();
    };
  }, []);

  useEffect(() => {
    const style = getComputedStyle(document.documentElement);
    const paint = (name: Colour) => style.getPropertyValue(`--${name}`).trim();
    const quiet = { color: paint("soft"), fontFamily: style.getPropertyValue("--font") };
    const names = { type: "category" as const, data: places, inverse: lies, axisLabel: quiet, axisTick: { show: false }, axisLine: { lineStyle: { color: paint("line") } } };
    // With four steps, the axis of a share would end at 120 %.
    const splitNumber = series.every(({ values }) => values.every((value = 0) => value <= 1)) ? 5 : 4;
    const values = { type: "value" as const, axisLabel: { ...quiet, formatter: written }, splitLine: { lineStyle: { color: paint("line") } }, splitNumber, ...(counts ? { minInterval: 1 } : {}) };
    chart.current?.setOption({
      animation: false,
      legend: { top: 0, right: 0, itemWidth: 12, itemHeight: 12, textStyle: quiet },
      tooltip: {
        trigger: "axis", backgroundColor: paint("sheet"), borderColor: paint("line"), textStyle: { color: paint("ink") },
        valueFormatter: (value: unknown) => (typeof value === "number" ? written(value) : "–"),
      },
      grid: { left: 4, right: 24, top: 36, bottom: 4, containLabel: true },
      xAxis: lies ? values : names,
      yAxis: lies ? names : values,
      series: series.map(({ name, tone, values, line, stacks }) => ({
        name, data: values.map((value) => value ?? null), color: paint(tone),
        ...(line
          ? { type: "line", showSymbol: places.length < 32, symbolSize: 5, connectNulls: true, lineStyle: { width: 2, type: line === "dashed" ? "dashed" : "solid" } }
          : { type: "bar", barMaxWidth: 34, ...(stacks ? { stack: "all" } : {}) }),
      })),
    }, { notMerge: true });
  }, [places, series, lies, written, counts, token]);

  return <div ref={place} role="img" aria-label={label} style={{ height }} />;
}
