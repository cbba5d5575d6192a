// A figure is a pure function from a few numbers to a picture, so one definition gives the live figure and its still.
import type { ChartState } from "../../lib/page/plot.js";

export type State<Key extends string = string> = Record<Key, number>;

/** A row of buttons. The state is the index of the chosen one. */
export interface Choice<Key extends string> {
  key: Key;
  label: string;
  options: string[];
}

export interface Slider<Key extends string> {
  key: Key;
  label: string;
  min: number;
  max: number;
  unit?: string;
  /** Lays the slider over the picture, with its ends at these coordinates. */
  over?: { left: number; right: number; y: number };
}

export type Control<Key extends string = string> = Choice<Key> | Slider<Key>;

export interface Figure<Key extends string = string> {
  title: string;
  height: number;
  /** Also the state of the still. */
  initial: State<Key>;
  controls(state: State<Key>): Control<Key>[];
  /** The state after the reader has changed `key`, if that affects the other numbers. */
  adjust?(state: State<Key>, key: Key): State<Key>;
  draw(state: State<Key>): string[];
  /** If given, the live figure is this interactive chart, and `draw` gives only its still. */
  chart?(state: State<Key>): ChartState;
  /** What the picture shows now, in a sentence or two. */
  caption(state: State<Key>): string | Promise<string>;
}

/** Narrow enough that the labels stay readable on a phone. */
export const WIDTH = 400;

export function svgOf(figure: Figure, state: State): string {
  const box = `viewBox="0 0 ${WIDTH} ${figure.height}"`;
  const shapes = figure.draw(state).join("");
  return `<svg xmlns="http://www.w3.org/2000/svg" ${box} role="img" aria-label="${figure.title}">${shapes}</svg>`;
}
