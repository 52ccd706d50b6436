/** Returns a function that computes again only if its argument is another than the last time. Neither may be changed. */
export declare function lastResult<Given, Result>(compute: (given: Given) => Result): (given: Given) => Result;
