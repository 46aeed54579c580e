// Browsers start no web worker from a file: URL. There, the search runs in a hidden frame instead.
// It builds its index on the page's own thread, so it starts only when the reader turns to the search.
if (location.protocol === "file:") {
    const searchUsed = new Promise(resolve => {
        document.addEventListener("focusin", event => event.target.matches(".md-search__input") && resolve());
    });

    window.Worker = class extends EventTarget {
        constructor(url) {
            super();
            this.scope = searchUsed.then(() => new Promise((resolve, reject) => {
                const frame = document.createElement("iframe");
                frame.style.display = "none";
                frame.srcdoc = "<!doctype html>";
                frame.onload = () => {
                    const scope = frame.contentWindow;
                    scope.postMessage = data => this.dispatchEvent(new MessageEvent("message", {data}));
                    const script = scope.document.createElement("script");
                    script.src = url;
                    script.onload = () => resolve(scope);
                    script.onerror = reject;
                    scope.document.head.append(script);
                };
                document.body.append(frame);
            }));
        }

        postMessage(data) {
            this.scope.then(scope => scope.dispatchEvent(new MessageEvent("message", {data})));
        }
    };
}
