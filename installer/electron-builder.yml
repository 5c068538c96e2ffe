# Read by installer/dist.mjs. Options: https://www.electron.build/configuration
appId: dingodb-store-sandbox
productName: DingoDB Store Sandbox
artifactName: ${name}-${version}-${os}-${arch}.${ext}

directories:
  output: dist
  buildResources: installer

# With the packages under "dependencies" in package.json, whose native code is for many systems.
files:
  - out/{main,preload,renderer}/**
  - resources/{engines,lab,lessons}/**
  - resources/icon.png
  # electron-builder leaves out types, unless they are a set of their own.
  - { from: resources, to: resources, filter: 'engines/*.d.ts' }
  - '!**/*.map'
  - '!node_modules/{classic-level,rocksdb-native}/{deps,prebuilds}/**'
  - node_modules/{classic-level,rocksdb-native}/prebuilds/${platform}-*${arch}*/*.node
# Operating systems load native code only from real files.
asarUnpack: '**/*.node'
# The native packages bring their code for every version of Electron.
npmRebuild: false
extraResources: [LICENSE, NOTICE]
# The others, 30 MB, are for texts that this program does not show.
electronLanguages: [en, zh]

# docs/contributing/releasing.md#installers explains them.
electronFuses:
  runAsNode: true
  enableNodeOptionsEnvironmentVariable: false
  enableNodeCliInspectArguments: false
  enableEmbeddedAsarIntegrityValidation: true
  onlyLoadAppFromAsar: true
  grantFileProtocolExtraPrivileges: false

# As in src-main/app/session/common/file-kind.ts and links.ts.
fileAssociations:
  - ext: lab
    name: DingoDB Lab Run
    description: Run of a simulated DingoDB cluster
    mimeType: application/x-dingodb-run
    role: Viewer
  - ext: dingo-cluster
    name: DingoDB Saved Cluster
    description: Saved state of a DingoDB cluster
    mimeType: application/x-dingodb-cluster
    role: Viewer
  - ext: ops
    name: DingoDB Engine Operations
    description: Operations for a raw engine
    mimeType: application/x-dingodb-operations
    role: Viewer
protocols:
  name: DingoDB Store Sandbox
  schemes: [dingodb-sandbox]
  role: Viewer

toolsets:
  # The older one needs FUSE 2, which current distributions lack.
  appimage: 1.0.3

linux:
  target: [AppImage, deb]
  icon: installer/icons
  executableName: dingodb-store-sandbox
  category: Development
  synopsis: Run, watch, step through and break a distributed key-value store
  description: A cluster of DingoDB's storage layer on this machine
  maintainer: DingoDB Store Sandbox maintainers
  desktop:
    entry:
      Keywords: database;distributed;raft;DingoDB;
deb:
  # The last one is for RocksDB.
  depends: [libgtk-3-0, libnss3, libgbm1, libasound2, xdg-utils, libatomic1]
  recommends: []

mac:
  target:
    target: dmg
    arch: [x64, arm64]
  icon: installer/icons/icon.icns
  category: public.app-category.developer-tools
  # Signs without a certificate: Apple's processors refuse programs without any signature.
  identity: '-'
  hardenedRuntime: false
dmg:
  writeUpdateInfo: false

win:
  target: nsis
  icon: installer/icons/icon.ico
nsis:
  differentialPackage: false

extraMetadata:
  # Matches windows on Linux with the file that starts the program.
  desktopName: dingodb-store-sandbox
  # A deb needs one.
  homepage: https://dingodb.readthedocs.io/

publish: null
