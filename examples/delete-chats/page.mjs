// The application's only page.
const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
const messageField = `<input name="message" aria-label="Message" required>`;

const form = (action, label, field = "") =>
  `<form method="post" action="${action}">${field} <button>${label}</button></form>`;

const section = ({ id, messages }) => `<section>
  ${messages.map((text) => `<p>${escaped(text)}</p>`).join("")}
  ${form(`/chats/${id}`, "Send", messageField)}
  ${form(`/chats/${id}/delete`, "Delete this chat")}
</section>`;

const page = (body) => `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Your chats</title>
<style>
  body { font: 1rem system-ui; max-width: 40rem; margin: 2rem auto }
  section { border: 1px solid #999; padding: 0 1rem }
  section, form { margin: 1rem 0 }
</style>
<h1>Your chats</h1>
${body}
</html>`;

export const signInPage = page(form("/account", "Sign in as a new guest"));

export const chatsPage = (chats) =>
  page(`${chats.map(section).join("")}
    ${form("/chats", "Start a chat", messageField)}
    ${form("/account/delete", "Delete my account")}`);
