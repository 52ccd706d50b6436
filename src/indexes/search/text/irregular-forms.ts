/**
 * English forms that no suffix rule leads back to their base form. Forms that are mostly other words ("left", "rose", "bit") are
 * not listed.
 *
 * @module
 */

const families = `
  arise arose arisen, awake awoke awoken, beat beaten, become became, begin began begun, bend bent, bite bitten, bleed bled,
  blow blew blown, break broke broken, breed bred, bring brought, build built, burn burnt, buy bought, catch caught,
  choose chose chosen, come came, creep crept, deal dealt, dig dug, draw drew drawn, dream dreamt, drink drank drunk,
  drive drove driven, eat ate eaten, fall fell fallen, feed fed, feel felt, fight fought, find found, flee fled, fly flew flown,
  forbid forbade forbidden, forget forgot forgotten, forgive forgave forgiven, freeze froze frozen, get got gotten,
  give gave given, go goes went gone, grow grew grown, hang hung, hear heard, hide hid hidden, hold held, keep kept,
  know knew known, lay laid, lead led, leap leapt, learn learnt, lend lent, lose lost, make made, mean meant, meet met,
  mistake mistook mistaken, overcome overcame, override overrode overridden, overwrite overwrote overwritten, pay paid,
  rebuild rebuilt, rewrite rewrote rewritten, ride rode ridden, ring rang rung, rise risen, run ran, say said, see saw seen,
  seek sought, sell sold, send sent, shake shook shaken, shine shone, shoot shot, show shown, shrink shrank shrunk,
  sing sang sung, sink sank sunk, sit sat, sleep slept, slide slid, speak spoke spoken, speed sped, spend spent, spin spun,
  stand stood, steal stole stolen, stick stuck, sting stung, strike struck, swear swore sworn, sweep swept, swim swam swum,
  swing swung, take took taken, teach taught, tear tore torn, tell told, think thought, throw threw thrown,
  understand understood, undertake undertook undertaken, wake woke woken, wear wore worn, weep wept, win won,
  withdraw withdrew withdrawn, write wrote written,
  analysis analyses, child children, criterion criteria, foot feet, goose geese, grandchild grandchildren, half halves,
  index indices, knife knives, man men, matrix matrices, mouse mice, shelf shelves, thief thieves, tooth teeth, wife wives,
  wolf wolves, woman women`;

export const baseForms: ReadonlyMap<string, string> = new Map(
  families.split(",").flatMap((family) => {
    const [base = "", ...forms] = family.trim().split(/\s+/);
    return forms.map((form) => [form, base] as const);
  }),
);
