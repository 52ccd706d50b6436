/** A question and its answer, with characters of one to four bytes in UTF-8. None has a comma, a semicolon or a quote. */
export const exchanges: readonly [question: string, answer: string][] = [
  ["Where is my order?", "It will arrive tomorrow"],
  ["Где сейчас мой заказ?", "Он придёт завтра утром"],
  ["私の注文はどこにありますか", "明日の午前中に届く予定です"],
  ["أين طلبي الآن؟", "سيصل غدًا صباحًا"],
  ["मेरा ऑर्डर कहाँ है?", "वह कल सुबह पहुँचेगा"],
  ["Où est mon colis 📦📦📦", "Demain 🚚🚚🚚🚚🚚🚚"],
];
