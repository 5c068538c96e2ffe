/**
 * Allows only files of the same origin: nothing inline, no `eval`. No file with this policy can be in a frame, which
 * leaves only the one with {@link codeFramePolicy}. The website has it in its page.
 */
export const contentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self'",
  "font-src 'self'",
  "connect-src 'self'",
  "frame-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  'trusted-types vue cluster',
  "require-trusted-types-for 'script'",
].join('; ')

/** Vite inserts styles by script, and uses a WebSocket. */
export const developmentContentSecurityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "font-src 'self'",
  "connect-src 'self' ws:",
  "frame-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join('; ')

/**
 * The policy of the frame that runs code which users type. It takes the origin away; the policy in the frame's file
 * forbids the network.
 */
export const codeFramePolicy = "sandbox allow-scripts; frame-ancestors 'self'"

/** The headers of every response. */
export function securityHeaders(policy: string = contentSecurityPolicy): Readonly<Record<string, string>> {
  return {
    'content-security-policy': policy,
    'x-content-type-options': 'nosniff',
    'referrer-policy': 'no-referrer',
    'cross-origin-opener-policy': 'same-origin',
    'cross-origin-resource-policy': 'same-origin',
    'permissions-policy': 'camera=(), microphone=(), geolocation=(), usb=(), serial=(), hid=()',
  }
}
