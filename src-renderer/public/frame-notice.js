// Says why the page cannot run. A classic script: a frame without an origin cannot load modules.
{
  /** @param {string} id of a template in index.html */
  const showNotice = (id) => {
    const app = document.querySelector('#app')
    if (app.hidden) return
    const notice = document.querySelector(id).content.cloneNode(true)
    notice.querySelector(navigator.language.startsWith('zh') ? '[lang=en]' : '[lang=zh-CN]').remove()
    notice.querySelector('a')?.setAttribute('href', location.href)
    app.hidden = true
    document.body.append(notice)
  }

  if (window.parent !== window) showNotice('#in-frame')
  else if (typeof Worker !== 'function' && !('served' in document.documentElement.dataset))
    showNotice('#without-workers')
  document.addEventListener('securitypolicyviolation', ({ effectiveDirective, disposition }) => {
    if (effectiveDirective === 'worker-src' && disposition === 'enforce') showNotice('#without-workers')
  })
}
