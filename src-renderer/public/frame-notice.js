// Says what the embedding page forbids (docs/reference/embedding.md). A classic script: a frame without an origin cannot load modules.
{
  /** @param {string} id of a template in index.html */
  const showNotice = (id) => {
    const app = document.querySelector('#app')
    if (app.hidden) return
    const notice = document.querySelector(id).content.cloneNode(true)
    const language = new URLSearchParams(location.search).get('lang') ?? navigator.language
    notice.querySelector(language.startsWith('zh') ? '[lang=en]' : '[lang=zh-CN]').remove()
    notice.querySelector('a').href = `${location.href.replace(/[?#].*/, '')}${location.hash}`
    app.hidden = true
    document.body.append(notice)
  }

  if (window.origin === 'null' && window.parent !== window) showNotice('#without-origin')
  else if (typeof Worker !== 'function' && !('served' in document.documentElement.dataset))
    showNotice('#without-workers')
  document.addEventListener('securitypolicyviolation', ({ effectiveDirective, disposition }) => {
    if (effectiveDirective === 'worker-src' && disposition === 'enforce') showNotice('#without-workers')
  })
}
