import { useI18n } from 'vue-i18n'

const builtIn = ['rocksdb', 'level', 'memory'] as const

/** @returns `RocksDB` for `rocksdb`; the titles of other engines stay */
export function useEngineName(): (title: string) => string {
  const { t } = useI18n()
  return (title) => {
    const name = builtIn.find((each) => each === title)
    return name === undefined ? title : t(`rawEngine.${name}.name`)
  }
}
