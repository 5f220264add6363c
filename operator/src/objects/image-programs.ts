/**
 * The container arguments that start each program of the image. The image's entry point is Node,
 * its working folder is the project's root, and each program has the path of its source. The
 * Dockerfile and `npm run image` build it that way.
 */
export const IMAGE_PROGRAMS = {
  validator: ['node/src/host/main.js', 'pod'],
  load: ['load-generator/src/pod/main.js'],
  programLoad: ['operator/src/program-run/main.js'],
  safety: ['operator/src/safety/main.js'],
  agent: ['operator/src/agent/main.js'],
  rpc: ['rpc-node/src/main.js'],
  operator: ['operator/src/main.js'],
} as const
