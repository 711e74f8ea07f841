const use = new Function(require("fs").readFileSync(__dirname + "/use.js", "utf8") + "; return use")();
use(process.argv[2], process.argv[3]).then((responses) => process.stdout.write(responses.join("")));
