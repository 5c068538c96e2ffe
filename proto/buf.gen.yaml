# `npm run generate` passes this file to buf. Its paths are relative to the project.
version: v2
clean: true
inputs:
  - directory: proto
plugins:
  - local: [node, node_modules/@bufbuild/protoc-gen-es/bin/protoc-gen-es]
    strategy: all
    out: src-main/database/rpc/generated
    # The enums of the TypeScript target are not erasable syntax, so it writes only the declarations.
    opt: [target=dts, import_extension=none]
  - local: [node, src-main/app/launcher/protoc-plugin.mjs]
    strategy: all
    out: src-main/database/rpc/generated
    opt: [target=js, import_extension=none]
