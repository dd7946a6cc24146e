// A bar chart of calls per hour. Reads far outnumber gateway calls, so they have their own plot and scale.
// Without gateway calls, the reads fill the chart.

import { element } from "./dom.js";
import { compactFormat, formatNumber, timeFormat } from "./format.js";
import { t } from "./language.js";
import { failureCount, sum, table } from "./widgets.js";

const CHART_HEIGHT = 244;
const CALLS_PLOT = { top: 34, height: 120 };
const READS_PLOT = { top: 188, height: 32 };
const FULL_PLOT = { top: 34, height: 186 };

/** `hours` are `{ start, calls, failed, reads }`, oldest first, where `calls` excludes reads. */
export function hourlyChart(hours) {
  const plots = plotsFor(hours);
  const chart = element(
    "svg.chart",
    { height: CHART_HEIGHT, role: "img", "aria-label": chartSummary(hours) },
    [1, 0.5, 0].map(fraction => gridLine(plots.main, fraction)),
    hasCalls(hours) && [
      [1, 0].map(fraction => gridLine(plots.reads, fraction)),
      element("text", { x: 0, y: READS_PLOT.top - 7 }, t("Token and ticket reads", "token 和 ticket 读取")),
    ],
    hours.map((hour, index) => hourColumn(hour, index / hours.length, plots)),
  );
  const figures = element("details", element("summary", t("Show as a table", "查看数据表")), hourlyTable(hours));
  return [element("div.plot", chart), figures];
}

export function hasCalls(hours) {
  return hours.some(hour => hour.calls > 0);
}

export function chartLegend(hours) {
  const entry = (style, text) => element(`span.swatch.${style}`, text);
  const reads = entry("reads", t("Reads", "读取"));
  if (!hasCalls(hours)) return element("div.legend", reads, entry("failures", t("Failed", "失败")));
  return element(
    "div.legend",
    entry("calls", t("Calls", "调用")),
    entry("failures", t("Failed calls and reads", "失败（含读取）")),
    reads,
  );
}

/** The position and scale of each plot. Failures are drawn in the main one, over the bars of its `series`. */
function plotsFor(hours) {
  const readsMax = axisMaximum(Math.max(...hours.map(hour => hour.reads)));
  if (!hasCalls(hours)) {
    const plot = { ...FULL_PLOT, max: readsMax, series: "reads" };
    return { main: plot, reads: plot };
  }
  const callsMax = axisMaximum(Math.max(...hours.map(hour => Math.max(hour.calls, hour.failed))));
  return { main: { ...CALLS_PLOT, max: callsMax, series: "calls" }, reads: { ...READS_PLOT, max: readsMax } };
}

/** Rounds up to a "nice" even number, so that the middle grid line has an integer label. */
function axisMaximum(value) {
  const magnitude = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return [2, 4, 6, 8, 10].map(step => step * magnitude).find(limit => limit >= value);
}

function gridLine(plot, fraction) {
  const y = plot.top + plot.height * (1 - fraction);
  return [
    element("line", { x1: 0, x2: "100%", y1: y, y2: y }),
    element("text.scale", { x: -8, y: y + 4 }, compactFormat.format(plot.max * fraction)),
  ];
}

/** Horizontal positions are percentages, so that the chart fits any width without stretching its text. */
function hourColumn(hour, position, plots) {
  const xAt = offset => `${100 * (position + offset / 24)}%`;
  function bar(style, plot, value) {
    if (value === 0) return null;
    // Keep a single failure visible among thousands of calls, but do not let it cover a quiet hour's bar.
    const isPart = style === "failures" && value < hour[plot.series];
    const height = Math.max(isPart ? 1.5 : 4, plot.height * value / plot.max);
    const y = plot.top + plot.height - height;
    return element(`rect.${style}`, { x: xAt(0.16), width: `${68 / 24}%`, y, height, rx: 2 });
  }
  const isLabelled = new Date(hour.start).getHours() % 4 === 0;
  return element(
    "g",
    element("rect.column", { x: xAt(0), width: `${100 / 24}%`, y: CALLS_PLOT.top - 8, height: 194 }),
    bar("calls", plots.main, hour.calls),
    bar("reads", plots.reads, hour.reads),
    bar("failures", plots.main, hour.failed),
    isLabelled && element("text.hour", { x: xAt(0.5), y: CHART_HEIGHT - 6 }, hourName(hour)),
    element("text.readout", { x: 0, y: 18 }, hourSummary(hour)),
  );
}

function hourName(hour) {
  return timeFormat.format(hour.start).slice(0, 5);
}

function hourSummary(hour) {
  const [calls, failed, reads] = [hour.calls, hour.failed, hour.reads].map(formatNumber);
  if (hour.calls === 0) {
    return t(`${hourName(hour)} · ${reads} reads, ${failed} failed`, `${hourName(hour)} · 读取 ${reads}，失败 ${failed}`);
  }
  return t(
    `${hourName(hour)} · ${calls} calls, ${failed} failed, ${reads} reads`,
    `${hourName(hour)} · 调用 ${calls}，失败 ${failed}，读取 ${reads}`,
  );
}

function chartSummary(hours) {
  const calls = formatNumber(sum(hours, "calls"));
  const reads = formatNumber(sum(hours, "reads"));
  const failed = formatNumber(sum(hours, "failed"));
  return t(
    `Bar chart by hour: ${reads} reads, ${calls} calls, ${failed} failed. The table below has the data.`,
    `每小时用量柱状图：读取 ${reads} 次，调用 ${calls} 次，失败 ${failed} 次。详细数据见下方表格。`,
  );
}

function hourlyTable(hours) {
  return table([...hours].reverse(), hour => hour.start, [
    { title: t("Hour", "时段"), cell: hourName },
    hasCalls(hours) && { title: t("Calls", "调用"), cell: hour => formatNumber(hour.calls), style: "figure" },
    { title: t("Failed", "失败"), cell: hour => failureCount(hour.failed), style: "figure" },
    { title: t("Reads", "读取"), cell: hour => formatNumber(hour.reads), style: "figure" },
  ].filter(Boolean));
}
