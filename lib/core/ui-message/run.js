export const modelCallType = "model-call";
