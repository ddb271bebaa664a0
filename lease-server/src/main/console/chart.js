// Draws bar charts over time with uPlot, each with a text summary for screen readers.

import uPlot from "./uplot.js";
import { h } from "./dom.js";

const HEIGHT = 170;

/**
 * Creates a chart that is updated in place.
 *
 * @param series the label and CSS colour variable of each series
 * @param isTime whether x is a timestamp in seconds
 * @param axis formats a value of x
 */
export function chart(title, series, isTime, axis) {
  const box = h("div", { class: "plot", "aria-hidden": "true" });
  const caption = h("figcaption");
  const figure = h("figure", {}, caption, box);
  const dark = matchMedia("(prefers-color-scheme: dark)");
  let plot = null;
  let data = null;

  /** Resolves a CSS colour variable to a value that a canvas accepts. */
  function colour(name) {
    box.style.color = `var(--${name})`;
    return getComputedStyle(box).color;
  }

  function draw() {
    plot?.destroy();
    const lines = { stroke: colour("muted"), grid: { stroke: colour("grid"), width: 1 }, ticks: { show: false }, font: "12px system-ui" };
    plot = new uPlot({
      width: box.clientWidth,
      height: HEIGHT,
      cursor: { drag: { x: false, y: false } },
      scales: { x: { time: isTime }, y: { range: (u, low, high) => [0, Math.max(4, high * 1.1)] } },
      axes: [{ ...lines, size: 28, values: (u, splits) => splits.map(axis) }, { ...lines, size: 44, incrs: [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 100000, 1000000] }],
      series: [
        { label: isTime ? "Until" : "In", value: (u, x) => (x === null ? "–" : axis(x)) },
        ...series.map(([label, name], i) => ({
          label,
          stroke: colour(name),
          fill: colour(name),
          width: 0,
          points: { show: false },
          paths: uPlot.paths.bars({ size: [0.9, 40] }),
          value: (u, sum, series, at) => (at === null ? "–" : data[i + 1][at].toLocaleString()),
        })),
      ],
    }, stacked(data), box);
    box.style.color = "";
  }

  new ResizeObserver(() => data && plot?.width !== box.clientWidth && draw()).observe(box);
  dark.addEventListener("change", () => data && draw());
  return {
    figure,
    /** @param values the x values, followed by one list per series */
    update(values, sentence) {
      data = values;
      caption.replaceChildren(h("b", {}, title), " ", sentence);
      plot === null && box.clientWidth > 0 ? draw() : plot?.setData(stacked(values));
    },
  };
}

/** Stacks the series: each value includes those of the later series, which are drawn over it. */
function stacked([x, ...lists]) {
  return [x, ...lists.map((_, i) => x.map((_, at) => lists.slice(i).reduce((sum, list) => sum + list[at], 0)))];
}
