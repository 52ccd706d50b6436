export async function sleep(delayMs) {
    await new Promise((resolve) => {
        setTimeout(resolve, delayMs);
    });
}
