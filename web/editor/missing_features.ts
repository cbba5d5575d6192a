// Recognizes errors about something that the terminal has, but that the page's compiler or this browser lacks.
const MISSING = [
  /'(generator|stacktrace|spanstream|stdfloat|bits\/stdc\+\+\.h)' file not found/,
  /no (member|template) named '(generator|move_only_function)' in namespace 'std'/,
  /named '(enumerate|chunk|slide|stride|cartesian_product|as_const)' in namespace 'std::ranges::views'/,
  /named '(fold_left_first|fold_right|fold_right_last|shift_left|shift_right)' in namespace 'std::ranges'/,
  /with exceptions disabled/,
  /Temporal is not defined|find variable: Temporal/,
];

/** Empty for any other error. */
export function missingFeatureNote(error: string): string {
  if (!MISSING.some((pattern) => pattern.test(error))) return "";
  return 'This works in the terminal, but not here. See src/reference/debugging.md, "What the editor lacks".';
}
