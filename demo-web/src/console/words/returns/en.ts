/** The labels of the screen that takes a dispensing back, in English. */
export const english = {
  returnsTitle: "Take back a dispensing",
  returnsIntro: "Choose the dispensing whose units go back into the box. The others stay as they are.",
  returnsNone: "Nothing from this box can be taken back.",
  returnsNoPatient: "No patient recorded",
  returnsTime: "Dispensed at",
  returnsStaff: "Dispensed by",
  returnsDispensed: "Quantity",
  returnsReturned: "Already taken back",
  returnsHowMany: "How many of the {count} did the patient return?",
  returnsTooMany: "The patient has only {count} from this dispensing.",
  returnsSend: "The patient returned these",
  returnsMistake: "Dispensed by mistake: undo all of it",
  returnsDone: "Units back in the box: {count}",
  lineWhole: "The whole box: {count}",
  packGivenToSeveral: "It went to several patients, last to {name} on {day}.",
};
