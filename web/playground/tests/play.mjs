// Plays a scenario as a reader would, through the buttons.
import { isChosen } from '../../../tests/chosen.mjs';
import { run } from '../../engine/node.ts';
import { actorActions, messageActions } from '../actions.ts';
import { actionMs, edited, opening, outcomeOf } from '../attempt.ts';
import { SCENARIOS } from '../scenarios/index.ts';

/** The names and scenarios of the systems and workloads that are to be tested. */
export const CHOSEN = Object.entries(SCENARIOS).filter(([, { system }]) => isChosen(system));

/** Each move is [ms, a name in the picture or a function that picks a message, the start of a button's label]. */
export async function play(scenario, moves, tab) {
  let outcome = await outcomeOf(run, scenario, opening(scenario, tab));
  for (const [ms, target, label] of moves) {
    const { recording, attempt } = outcome;
    const actor = recording.actorNamed(target);
    const actions = actor
      ? actorActions(actor, recording, ms * 1000)
      : messageActions(recording.flights.find(target), recording);
    const { edit } = actions.find((action) => action.label.startsWith(label));
    outcome = await outcomeOf(run, scenario, edited(scenario, attempt, edit, actionMs(recording, ms * 1000)));
  }
  return outcome;
}

/** What the scene's drawings mark as wrong. */
export const marksOf = ({ table }) =>
  table.rows.flatMap(({ drawings = [] }) => drawings.flatMap(({ chips }) => chips)).flatMap(({ mark }) => mark || []);
