/** Why the server, the API or the session refuses a request. */
export const en = {
  invalidInput: 'The input of {where} is invalid. See the details.',
  noProcedure: 'The program has no procedure {where}, because the page is from another version. Reload the page.',
  unreadableRequest: 'The request to {where} cannot be read. Reload the page.',
  unexpected: 'The program failed unexpectedly in {where}. Please report the details in its log.',
  notInBrowser: 'This does not work in a browser.',
  secondStart: 'A second start of this program has sent an invalid message.',
  otherHost: 'The Host header {host} does not name this server.',
  otherOrigin: 'Requests from {origin} are not answered.',
  noOrigin: 'A {method} request needs an Origin header.',
  invalidPath: '{target} is not a path.',
  otherAccount:
    'This address works only in a browser of the account that started the program. For another browser, start the program with --headless.',
  onlyOwnAccount:
    'This program serves only the account that started it. To admit other accounts, start it with --allow-other-accounts.',
  onlyAtFirstStart: '--{option} does not change a program that runs. Quit it, and start it again.',
  openLastAddress: '{reason} Open the address that the program printed last.',
  stoppedEarly: 'The program was stopped before it served its page.',
  noExample: 'There is no such example run. Choose one from the list.',
  pageChangesCode: 'A page must not change code that runs on this machine.',
  noToken: 'The page has no valid token: the program was restarted, or this browser has never opened its address.',
  addressUsed: 'This address has already been used.',
} as const
