<#import "page.ftlh" as page>
<#assign q = page.q ops = run.trace.ops()?size>
<#-- Of many operations first those are shown that matter. -->
<#assign moments = plots.violations()?map(each -> each.violation.proof) + run.trace.faults()?map(each -> [each])
  start = (ops gt 2000 && moments?has_content)?then("#" + plots.around(moments[0]), "")>
<@page.frame "Timeline of " + run.name start>
<nav><a href="report.html">Report</a> <a href="#overview">Overview</a> <a href="#operations">Operations</a>
<#if plots.violations()?has_content><a href="#violations">Violations</a></#if></nav>
<p>Each bar is one operation, from when the client sent it until it was answered or given up. Point at one to read
request and answer. A row holds one client, or several that came one after the other; a client that does not know an
outcome goes on under a new number.</p>

<h2 id="overview">Overview</h2>
<p class="quiet">Operations per second. Drag across a part of the run to see it below; double-click to see all.</p>
<@page.background/>
<@page.figure data=plots.overview() label="rate of operations over the run" id="whole"/>

<h2 id="operations">Operations</h2>
<p class="moves"><button data-move="-0.5 -0.5">← earlier</button> <button data-move="0.5 0.5">later →</button>
<button data-move="0.25 -0.25">closer</button> <button data-move="-0.5 0.5">wider</button>
<#list run.trace.faults() as fault><a href="#${plots.around([fault])}">${page.phrases.entry(fault)}</a>
</#list></p>
<@page.legend {"ok": "ok: executed and answered", "fail": "fail: certainly not executed", "info": "info: nobody knows",
  "proof": "outlined: proves a violation, numbered"}/>
<#if ops gt page.timeline.OPS_MAX><p class="quiet">The run has ${q.number(ops)}
operations. Of those that went well only some are shown.</p></#if>
<@page.figure data=plots.timeline() label="operations of each client over time" id="timeline"/>

<#if plots.violations()?has_content>
<h2 id="violations">Violations</h2>
<#list plots.violations() as violation><@page.proof violation/></#list>
</#if>
</@page.frame>
