<#import "page.ftlh" as page>
<#assign q = page.q phrases = page.phrases counters = (run.verdicts.counters)!{}>
<#function words counter><#return counter?replace("ops ok", "operations ok")></#function>

<@page.frame "Run " + run.name>
<nav><a href="timeline.html">Timeline of operations</a> <a href="#plots">Plots</a> <a href="#faults">Faults</a>
<a href="#plan">Plan</a> <a href="#counters">Counters</a> <a href="#logs">Logs</a></nav>

<#if run.verdicts??>
<#assign each = run.verdicts.each ruling = run.verdicts.ruling()?string
  ok = each?filter(v -> v.ruling?string == "OK")?size violated = each?filter(v -> v.ruling?string == "VIOLATED")?size
  unknown = each?filter(v -> v.ruling?string == "UNKNOWN")?size>
<p class="banner ${ruling}"><b>${ruling?replace("_", " ")}.</b>
<#switch ruling>
<#on "OK">All properties that could be judged hold: ${ok} of ${each?size}.
<#on "VIOLATED">${(violated == 1)?then("1 property is", violated + " properties are")} violated; ${ok} hold.
<#on "UNKNOWN">No violation, but ${unknown} of ${each?size} properties cannot be told.
<#on "INVALID">No violation, but too little happened for the run to prove anything.
<#default>Nothing was recorded that a property speaks about.
</#switch></p>
<#list run.verdicts.missing as missing><p>Not enough happened: ${missing}.</p></#list>
<#else>
<p class="banner UNKNOWN">Not judged: there is no verdict.json. The run may have been killed.</p>
</#if>

<ul class="facts">
<li><b>${q.length(run.trace.endNanos())}</b>length</li>
<#list ["ops ok", "leases", "renewals acknowledged", "leader changes", "faults", "ops ok per second"] as name>
<#if counters[name]??><li><b>${q.number(counters[name]?round)}</b>${words(name)}</li></#if>
</#list>
</ul>
<#if run.reproduction?has_content>
<p class="quiet">To do it again:</p>
<pre>${run.reproduction}</pre>
<p class="quiet">It follows the same plan; real processes are not deterministic, so that it may end otherwise.</p>
</#if>

<#if run.verdicts??>
<h2 id="verdicts">Verdict on each property</h2>
<div class="scroll"><table class="wide">
<tr><th>property</th><th>meaning</th><th>ruling</th><th>why, and figures</th></tr>
<#list each as verdict>
<tr><td class="name">${verdict.property}</td><td>${verdict.property.claim()}</td>
<td class="ruling ${verdict.ruling}">${verdict.ruling?string?replace("_", " ")}</td>
<td>${verdict.reason}
<#list plots.violations()?filter(v -> v.property == verdict.property) as violation>
<#if violation?is_first><a href="#violation-${violation.number}">see the proof${violation?has_next?then("s", "")}</a></#if>
</#list>
<div class="quiet"><#list verdict.figures?keys?filter(name -> name != "violations" || verdict.figures[name] gt 0) as name>
${name} ${q.number(verdict.figures[name])}<#sep> · </#sep></#list></div></td></tr>
</#list>
</table></div>
</#if>

<#if plots.violations()?has_content>
<h2 id="violations">Violations, and what proves them</h2>
<p class="quiet">The lines of one violation cannot all be true of a correct cluster. Times are from the start of the run.
Of each property the first violations are kept.</p>
<#list plots.violations() as violation>
<@page.proof violation/>
<#assign subjects = plots.subjects(violation)>
<#if subjects?has_content && violation.number <= 40>
<p class="quiet">All that was asked about ${subjects[0..*4]?join(", ")}${(subjects?size gt 4)?then(" and others", "")}.
A line below a bar is the TTL that was promised, from when it was asked for.</p>
<@page.figure data=plots.related(violation) label="what was asked about the same leases, keys and locks"/>
</#if>
<p><a href="timeline.html#${plots.around(violation.violation.proof)}">See it in the timeline</a></p>
</#list>
</#if>

<h2 id="plots">Plots</h2>
<#if run.trace.faults()?has_content>
<p class="quiet">Behind each plot lies what was broken at that time: the colour says how, the name above it what was done
to whom. Drag across a plot to enlarge a part of the run in all of them; double-click to see the whole run again.</p>
</#if>
<@page.background/>

<h3>Latency</h3>
<#if run.trace.ops()?has_content>
<p class="quiet">Lines count operations that were answered with ok, by when they were sent. An orange dot is the longest
time for which a client waited and then did not know.</p>
<@page.legend {"p50": "half are faster (p50)", "p99": "99 of 100 are faster (p99)", "slowest": "the slowest",
  "info": "outcome unknown"}/>
<@page.figure data=plots.latency() label="latency of each kind of operation over time"/>
<h3>Rate</h3>
<p class="quiet">Counted when the client got its answer or gave up. A refused operation was certainly not executed; of an
unknown one nobody can tell. The lower plot has a scale of its own.</p>
<@page.legend {"ok": "ok", "fail": "refused (fail)", "info": "unknown (info)"}/>
<@page.figure data=plots.rates() label="operations per second over time, by their result"/>
<#else>
<p class="quiet">No operation was recorded.</p>
</#if>

<h3>How late leases ended</h3>
<#assign ends = plots.leaseEnds() spreads = ends.spreads()>
<#if spreads?has_content>
<p class="quiet">Of ${q.count(spreads["all leases"].leases, "lease")} that nobody renewed or revoked any more: how long after the TTL,
counted from the answer to the last renewal, the end was seen. The harness's own stalls are taken off. Orange: something
was broken between the last renewal and the end.</p>
<div class="side">
<div class="scroll"><table>
<tr><th>leases that ended</th><#list ["leases", "half within", "99 of 100 within", "latest"] as head><th class="number">${head}</th></#list></tr>
<#list spreads as name, spread>
<tr><td class="name">${name}</td><td class="number">${q.number(spread.leases)}</td><td class="number">${q.millis(spread.half)}</td>
<td class="number">${q.millis(spread.nearlyAll)}</td><td class="number">${q.millis(spread.latest)}</td></tr>
</#list>
</table></div>
<table class="bins">
<tr><th class="number">late by</th><th>number of leases</th></tr>
<#assign most = ends.bins()?map(bin -> bin.quiet + bin.broken)?max>
<#list ends.bins() as bin>
<tr><td class="number">${bin.lateness}</td><td><i class="quiet" style="width: ${(80 * bin.quiet / most)?c}%"></i><i
class="broken" style="width: ${(80 * bin.broken / most)?c}%"></i> ${q.number(bin.quiet + bin.broken)}</td></tr>
</#list>
</table>
</div>
<@page.legend {"quiet": "nothing was broken", "broken": "a fault fell into its last TTL", "proof": "later than allowed"}/>
<@page.figure data=plots.lateness() label="lateness of each lease over time"/>
<#else>
<p class="quiet">No end of a lease was observed of which it can be said how late it was.</p>
</#if>

<h3>Leader and term</h3>
<#if run.trace.memberStates()?has_content>
<p class="quiet">One row for each member, and a bar for each term that it was in: coloured if it took itself for the
leader, grey if it followed. There is none while it did not answer. A new term is an election.</p>
<@page.figure data=plots.leaders() label="leader and term of each member over time"/>
<#else>
<p class="quiet">No member was asked for its state.</p>
</#if>

<h2 id="faults">Faults</h2>
<#if run.trace.faults()?has_content>
<div class="scroll"><table>
<tr><th></th><th>fault</th><th>members</th><#list ["from", "to", "length"] as head><th class="number">${head}</th></#list></tr>
<#list run.trace.faults() as fault>
<tr><td class="number">${fault?counter}</td>
<td class="name"><i class="swatch" style="background: var(--${page.families.of(fault.kind)})"></i>${phrases.kindOfFault(fault.kind)}</td>
<td>${fault.target}</td><td class="number">${q.time(fault.fromNanos)}</td><td class="number">${q.time(fault.toNanos)}</td>
<td class="number">${q.length(fault.toNanos - fault.fromNanos)}</td></tr>
</#list>
</table></div>
<#else>
<p class="quiet">Nothing was broken.</p>
</#if>

<#-- Objects become tables, lists of objects tables with a row for each; small units are said in larger ones. -->
<#macro value name it>
<#if it?is_number>
<#if name?contains("Nanos") && it != 0>${q.length(it)}<#elseif name?contains("Millis") && it?abs gte 1000>${q.millis(it)}<#else>${it?c}</#if>
<#elseif it?is_string>${it}<#elseif it?is_boolean>${it?c}<#elseif !it?has_content><span class="quiet">none</span>
<#elseif it?is_hash>
<table><#list it as key, part><tr><th>${key}</th><td><@value name + " " + key part!"null"/></td></tr></#list></table>
<#elseif it[0]?is_hash>
<table><tr><th></th><#list it[0]?keys as key><th>${key}</th></#list></tr>
<#list it as row><tr><td class="number">${row?counter}</td><#list it[0]?keys as key><td><@value key row[key]!""/></td></#list></tr></#list></table>
<#else><#list it as part><@value name part/><#sep>, </#sep></#list>
</#if>
</#macro>
<h2 id="plan">Plan</h2>
<#if run.plan?has_content>
<p class="quiet">What the run was told to do, with everything that its seed decided.</p>
<div class="scroll"><@value "" run.plan/></div>
<#else>
<p class="quiet">There is no plan.json.</p>
</#if>

<#if counters?has_content>
<h2 id="counters">Counters</h2>
<p class="quiet">What happened, and how often. A run in which too little happened proves nothing.</p>
<#assign least = run.parameters.minimums>
<table>
<tr><th>what</th><th class="number">how often</th><th class="number">needed</th></tr>
<#list (counters?keys + least?keys?filter(name -> !counters[name]??))?sort as name>
<tr><td class="name">${words(name)}</td><td class="number">${q.number(counters[name]!0)}</td>
<td class="number"><#if least[name]??>${q.number(least[name])}</#if></td></tr>
</#list>
</table>
</#if>

<h2 id="logs">Logs and files</h2>
<#if run.logs?has_content>
<div class="scroll"><table>
<tr><th>log</th><#list ["size", "warnings", "errors"] as head><th class="number">${head}</th></#list><th>first errors</th></tr>
<#list run.logs as log>
<tr><td class="name"><a href="./${log.path?url_path('UTF-8')}">${log.path}</a></td><td class="number">${q.number(log.bytes / 1024)} KiB</td>
<td class="number">${q.number(log.warnings)}</td><td class="number">${q.number(log.errors)}</td>
<td><#list log.firstErrors as error><div><code>${error}</code></div></#list></td></tr>
</#list>
</table></div>
</#if>
<p>What this page was made of: <#list ["plan.json", "history.jsonl", "verdict.json"] as file><a href="./${file}">${file}</a><#sep> · </#sep></#list></p>
</@page.frame>
