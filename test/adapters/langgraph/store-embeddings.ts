import { Embeddings } from "@langchain/core/embeddings";

/** Counts the letters a to h, so that similar texts have similar vectors. */
export class LetterEmbeddings extends Embeddings {
  constructor() {
    super({});
  }

  embedQuery(text: string): Promise<number[]> {
    return Promise.resolve(Array.from("abcdefgh", (letter) => text.split(letter).length - 1));
  }

  embedDocuments(texts: string[]): Promise<number[][]> {
    return Promise.all(texts.map((text) => this.embedQuery(text)));
  }
}
