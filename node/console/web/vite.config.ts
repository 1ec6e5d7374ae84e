import { defineConfig } from 'vite';

/** The same names and bytes in every build: the built files are committed. */
export default defineConfig({
  // `npm run dev` serves the sources, and forwards their calls to a running node.
  server: {
    host: '127.0.0.1',
    proxy: { '/api/': { target: process.env.MILLRACE_CONSOLE ?? 'http://127.0.0.1:9292', changeOrigin: false } },
  },
  build: {
    outDir: '../src/main/resources/io/millrace/console/web',
    emptyOutDir: true,
    target: 'es2023',
    modulePreload: false,
    assetsInlineLimit: 0,
    rolldownOptions: {
      output: {
        entryFileNames: 'console.js',
        chunkFileNames: 'console-[name].js',
        assetFileNames: 'console[extname]',
      },
    },
  },
});
