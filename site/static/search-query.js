// The index has no stop words, but the theme searches for each word of a query as a prefix. In a question, "in" would
// thus find "instance" and "index", and outweigh the words that matter. A word that is still being typed stays.
{
    const QUERY = 2; // The type of the theme's message to its search worker.
    const STOP_WORDS = /(?<=^|\s)(an?|and|are|as|at|be|by|can|do|does|for|ha[ds]|how|i|i[fnst]|my|not?|o[fnr]|the|to|what|when|why|with)\s+(?=\S)/gi;
    const post = Worker.prototype.postMessage;

    Worker.prototype.postMessage = function (message) {
        post.call(this, message.type === QUERY ? {...message, data: message.data.replace(STOP_WORDS, "")} : message);
    };
}
