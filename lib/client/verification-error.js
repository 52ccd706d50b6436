export class VerificationError extends Error {
    fault;
    sequence;
    name = "VerificationError";
    constructor(fault, message, 
    sequence, options) {
        super(message, options);
        this.fault = fault;
        this.sequence = sequence;
    }
}
