// The digits choose the options of the first question that is not answered yet. The desk also works without that.
const choices = document.querySelector('[data-digits]');
choices?.addEventListener('keydown', (event) => {
  if (event.altKey || event.ctrlKey || event.metaKey || !/^[1-9]$/.test(event.key) || event.target.matches('select')) return;
  const questions = [...choices.querySelectorAll('fieldset')].filter((one) => !one.querySelector('select')); // where options are ranked, digits are places
  const question = questions.find((one) => !one.querySelector(':checked')) ?? questions[questions.length - 1];
  const option = question?.querySelectorAll('input')[event.key - 1];
  if (!option) return;
  event.preventDefault();
  option.focus();
  option.click();
});
