/** For a producer that a test kills. An application lets this silence pass only after a request for `/notice-silence`. */
export const shortSilenceMs = 625;
