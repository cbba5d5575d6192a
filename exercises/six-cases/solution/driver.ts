// Passes the checker's calls to levels.ts. You do not need to change this file.
import { serve } from "./calls.ts";
import { LEVELS } from "./levels.ts";

serve({ choose: ({ page }: { page: string }) => ({ how: LEVELS[page] }) });
