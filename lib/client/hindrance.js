export function hindranceOf(error) {
    const { code, message } = causeOf(error);
    const text = `${code} ${message}`;
    // An answer in HTTP/2, as of the port for gRPC, or in anything else.
    if (/HPE_|Malformed_HTTP_Response|Parse Error|does not match the HTTP\/1\.1 protocol/.test(text))
        return "other-protocol";
    if (/CERT|self.signed certificate/i.test(text))
        return "certificate";
    return /EPROTO|ERR_SSL|SSL routines/.test(text) ? "no-tls" : "silent";
}
export function causeOf(error) {
    if (!(error instanceof Error))
        return { code: "", message: String(error) };
    const { cause } = error;
    if (cause instanceof Error)
        return causeOf(cause);
    const code = "code" in error ? String(error.code) : "";
    // Systems explain at length; their code says as much.
    return { code, message: /^E[A-Z_]+$/.test(code) ? code : (error.message.split("\n", 1)[0] ?? "") };
}
