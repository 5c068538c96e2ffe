import { ClassicLevel } from 'classic-level'

export default { name: 'classic-level', open: ({ directory }) => new ClassicLevel(`${directory}/db`) }
