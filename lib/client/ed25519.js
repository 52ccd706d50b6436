export async function verifyEd25519({ publicKey, message, signature }) {
    const { subtle } = crypto;
    // Outside https and localhost browsers have no SubtleCrypto, whatever their types say.
    if (subtle === undefined)
        throw new Error(noSubtleCrypto);
    let key;
    try {
        key = await subtle.importKey("raw", publicKey.slice(), { name: "Ed25519" }, false, ["verify"]);
    }
    catch (error) {
        if (error instanceof Error && error.name === "NotSupportedError")
            throw new Error(noEd25519, { cause: error });
        throw error;
    }
    // For another length workerd throws, where other runtimes return false.
    if (signature.length !== signatureBytes)
        return false;
    return await subtle.verify("Ed25519", key, signature.slice(), message.slice());
}
const signatureBytes = 64;
const noSubtleCrypto = "signatures cannot be checked here: this runtime has no WebCrypto; open the page over https or from localhost";
const noEd25519 = "signatures cannot be checked here: the WebCrypto of this runtime has no Ed25519; use Bun, Node or a browser of 2025 or later";
