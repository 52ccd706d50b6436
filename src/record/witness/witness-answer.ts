/** The HTTP answer of a witness to a checkpoint. */
export interface WitnessAnswer {
  readonly status: number;
  /** One line, without its end. */
  readonly text: string;
}
