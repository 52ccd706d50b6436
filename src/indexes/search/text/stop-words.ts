/** English words that say nothing of a query's subject. "may" is not among them, because it is a month. */
export const stopWords: ReadonlySet<string> = new Set(
  `a about above after again against all also am an and another any anybody anyone anything are arent as at be because been before
  being below between both but by can cannot cant could couldnt did didnt do does doesnt doing done dont down during each either else
  ever for from had hadnt has hasnt have havent having he her here hers herself him himself his how i if in into is isnt it its itself
  just many me might more most much must my myself neither no nor not of off on once only onto or other our ours ourselves out over
  own please same shall she should shouldnt so some somebody someone something such than that the their theirs them themselves then
  there these they this those through to too toward towards under until up upon us very was wasnt we were werent what when where
  whether which while who whom whose why will with within wont would wouldnt you your yours yourself yourselves`.split(
    /\s+/,
  ),
);
