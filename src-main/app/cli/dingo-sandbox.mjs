#!/usr/bin/env node
/** The former name of the command. In a clone, `npx .` and `npm link` have made links to it, and `npx` never renews its link. */
import './dingo-sandbox.cjs'
